import { models } from '../../checkers/index.ts';
import type { ConsistencyModel } from '../../checkers/model.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';

/**
 * Lists every consistency model, strongest first, with its definition and the models it implies.
 */
export function renderModelList(): readonly Block[] {
  return [
    textBlock(['An operation with an unknown outcome may take effect at any time after it starts, or never.']),
    textBlock([styled('models', 'heading'), styled('  → what each implies', 'dim')]),
    ...models.map(
      (model): Block => ({
        kind: 'text',
        hangingIndent: 4,
        lines: [
          [
            '  ',
            styled(model.name, 'command'),
            styled(model.implies.length === 0 ? '' : `  → ${model.implies.join(', ')}`, 'dim'),
          ],
          [`    ${model.says}`],
        ],
      }),
    ),
  ];
}

export function renderModelHelp(model: ConsistencyModel): readonly Block[] {
  const row = (name: string, value: string): Line => [styled(name.padEnd(12), 'dim'), value];
  const stronger = models.filter(({ implies }) => implies.includes(model.name)).map(({ name }) => name);
  return [
    textBlock([styled(model.name, 'heading')]),
    textBlock([model.says]),
    {
      kind: 'text',
      hangingIndent: 12,
      lines: [
        ...(model.implies.length === 0 ? [] : [row('implies', model.implies.join(', '))]),
        ...(stronger.length === 0 ? [] : [row('implied by', stronger.join(', '))]),
        row('checks', model.dataTypes.join(', ')),
        ...(model.bound === undefined ? [] : [row('bound', `${model.name}=${model.bound === 'us' ? '500ms' : '2'}`)]),
        ...(model.aliases.length === 0 ? [] : [row('aliases', model.aliases.join(', '))]),
        row('source', model.source),
      ],
    },
    textBlock(['  ', styled(`check ${model.name}`, 'command')]),
  ];
}
