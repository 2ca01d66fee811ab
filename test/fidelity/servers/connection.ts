/** Client connections for the request-and-reply protocols of PostgreSQL and Redis. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Observation } from '../recordings.ts';
import { HOST } from './network.ts';

/** A request without `timeout=` is reported as pending after this time, and left running. */
export const PENDING_MS = 10_000;

class Timeout extends Error {}
class ConnectionLost extends Error {}

/** Returns undefined until the bytes hold a whole reply. */
type Decode<Reply> = (bytes: Buffer, isClosed: boolean) => Reply | undefined;

export class Connection {
  private readonly socket: Socket;
  private received = Buffer.alloc(0);
  private onChange = (): void => {};

  private constructor(port: number) {
    this.socket = connect({ port, host: HOST, noDelay: true })
      .on('data', (bytes) => {
        this.received = Buffer.concat([this.received, bytes]);
        this.onChange();
      })
      .on('error', () => {})
      .on('close', () => this.onChange());
  }

  static async open(port: number): Promise<Connection> {
    const connection = new Connection(port);
    await once(connection.socket, 'connect');
    return connection;
  }

  get isOpen(): boolean {
    return !this.socket.destroyed;
  }

  request<Reply>(bytes: Buffer | string, decode: Decode<Reply>, timeoutMs: number): Promise<Reply> {
    this.received = Buffer.alloc(0);
    this.socket.write(bytes);
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Timeout('no reply')), timeoutMs);
      this.onChange = () => {
        const reply = decode(this.received, !this.isOpen);
        if (reply === undefined && this.isOpen) return;
        clearTimeout(timer);
        if (reply === undefined) reject(new ConnectionLost('connection lost'));
        else resolve(reply);
      };
    });
  }

  close(): void {
    this.socket.destroy();
  }
}

/** Keeps one connection for each client and port, because transactions and `WAIT` belong to one. */
export class ClientConnections {
  private readonly idle = new Map<string, Connection>();

  /** A client with a timeout hangs up when it expires. Any other leaves its request running. */
  async use(
    client: string,
    port: number,
    hasTimeout: boolean,
    work: (connection: Connection, isNew: boolean) => Promise<Observation>,
  ): Promise<Observation> {
    const id = `${client}@${port}`;
    const previous = this.idle.get(id);
    this.idle.delete(id);
    let connection: Connection | undefined;
    try {
      connection = previous?.isOpen ? previous : await Connection.open(port);
      const result = await work(connection, connection !== previous);
      this.idle.set(id, connection);
      return result;
    } catch (error) {
      if (error instanceof Timeout && !hasTimeout) return { outcome: 'unknown', pending: true };
      connection?.close();
      return observeFailure(error);
    }
  }
}

/** A refused connection sent nothing. After another network failure, the request may have run. */
export function observeFailure(error: unknown): Observation {
  const { code = '', message } = error as NodeJS.ErrnoException;
  if (code === 'ECONNREFUSED') return { outcome: 'fail', error: 'connection refused' };
  if (error instanceof Timeout || code === 'ABORT_ERR') return { outcome: 'unknown', error: 'no reply' };
  if (error instanceof ConnectionLost || ['ECONNRESET', 'EPIPE'].includes(code))
    return { outcome: 'unknown', error: message };
  throw error;
}
