/**
 * Error messages of kubectl 1.34, curl 7.88 and nslookup (see also the errors in client-go and
 * apimachinery).
 */
export const errorMessages = {
  /** Printed by kubectl on a node without a kubeconfig. */
  noServer: 'The connection to the server localhost:8080 was refused - did you specify the right host or port?',
  refused: (name: string): string =>
    `The connection to the server ${name}:6443 was refused - did you specify the right host or port?`,
  dialTimeout: (name: string): string => `Unable to connect to the server: dial tcp ${name}:6443: i/o timeout`,
  reset: 'Unable to connect to the server: unexpected EOF',
  silent: 'Unable to connect to the server: http2: client connection lost',
  /** Printed when kubectl's --request-timeout expires. */
  clientTimeout:
    'Unable to connect to the server: context deadline exceeded (Client.Timeout exceeded while awaiting headers)',
  cancelled: 'Unable to connect to the server: context canceled',
  deadline: (request: string): string =>
    `Error from server (Timeout): the server was unable to return a response in the time allotted, but may still be processing the request (${request})`,
  writeDeadline: 'Timeout: request did not complete within requested timeout - context deadline exceeded',
  server: (reason: string, text: string): string =>
    `Error from server${reason === 'Timeout' ? ' (Timeout)' : ''}: ${text}`,
  conflict: (resource: string, name: string): string =>
    `Error from server (Conflict): Operation cannot be fulfilled on ${resource} "${name}": the object has been modified; please apply your changes to the latest version and try again`,
  notFound: (resource: string, name: string): string => `Error from server (NotFound): ${resource} "${name}" not found`,
  deleteTimeout: (pod: string): string => `error: timed out waiting for the condition on pods/${pod}`,
  drainTimeout(pods: readonly string[]): string {
    const causes = pods.map(
      (pod) => `error when waiting for pod "${pod}" in namespace "default" to terminate: context deadline exceeded`,
    );
    return pods.length > 1 ? `[${causes.join(', ')}]` : causes.join();
  },
  drainFailure: (node: string, cause: string): string =>
    `error: unable to drain node "${node}" due to error: ${cause}, continuing command...`,
  noCache: 'Error from server (TooManyRequests): storage is (re)initializing',
  tooNew: (wanted: number, current: number): string =>
    `Timeout: Too large resource version: ${wanted}, current: ${current}`,
  /** An etcd client error that the API server passes on unchanged. */
  etcdDisconnected: 'rpc error: code = Unavailable desc = error reading from server: EOF',
  noHost: (name: string): string => `curl: (6) Could not resolve host: ${name}`,
  curlRefused: (name: string, ms: number, port = 80): string =>
    `curl: (7) Failed to connect to ${name} port ${port} after ${ms} ms: Connection refused`,
  curlTimeout: (name: string, ms: number): string =>
    `curl: (28) Failed to connect to ${name} port 80 after ${ms} ms: Connection timed out`,
  noName: (name: string, rcode: string): string => `** server can't find ${name}.default.svc.cluster.local: ${rcode}`,
  noDns: ';; connection timed out; no servers could be reached',
} as const;
