import { formatCount } from '../../core/text.ts';
import { describeEtcdMessage as describeEtcd } from '../../protocols/etcd/message-labels.ts';
import type { EtcdMessage } from '../../protocols/etcd/types.ts';
import type { KubeMessage } from './types.ts';

/** Returns a short label for a message in diagrams and logs. */
export function describeKubeMessage(message: KubeMessage): string {
  if ('verb' in message) {
    if (message.verb === 'watch') return `watch ${message.of.join(' ')}`;
    if ('key' in message) return `${message.verb} ${message.key}`;
    if (message.verb === 'visit') return `GET http://${message.service}/`;
    if (message.verb === 'resolve') return `${message.name}?`;
    return message.verb === 'page' ? `GET ${message.pod}` : message.verb;
  }
  switch (message.kind) {
    case 'items':
      return formatCount(message.items.length, 'object');
    case 'news':
      return message.items.length === 1 ? `${message.items[0]?.[0]} changed` : `${message.items.length} changes`;
    case 'replicate':
      return `replicate ${message.write.key}`;
    case 'replicated':
      return `ack ${message.write.key}`;
    case 'conflict':
      return '409 Conflict';
    case 'exists':
      return '409 AlreadyExists';
    case 'not-found':
      return '404 NotFound';
    case 'too-many-requests':
      return '429 TooManyRequests';
    case 'failed':
      return message.text === '' ? '504 Timeout' : message.text;
    case 'page':
      return message.text;
    case 'no-page':
      return `connection ${message.why}`;
    case 'address':
      return message.ip;
    case 'no-address':
      return message.why;
    case 'containers':
      return formatCount(message.total, 'container');
    case 'written':
      return 'rv' in message ? 'ok' : describeEtcd(message as EtcdMessage);
    case 'ok':
      return 'ok';
    default:
      return describeEtcd(message as EtcdMessage);
  }
}
