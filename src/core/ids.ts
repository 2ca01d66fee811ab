declare const machineBrand: unique symbol;
declare const opBrand: unique symbol;

/**
 * Identifies a machine or a client. Machines are numbered from 0 in the order of the `use` command.
 * Clients start at `FIRST_CLIENT_ID`, which leaves room for the cluster to grow.
 */
export type MachineId = number & { readonly [machineBrand]?: never };

/**
 * Identifies an operation by the number of the command that invoked it, so that counterexamples,
 * causes and `why 5` all use the same numbering. 0 means no operation.
 */
export type OpId = number & { readonly [opBrand]?: never };

export const NO_OP: OpId = 0;
export const NO_MACHINE: MachineId = -1;
export const FIRST_CLIENT_ID: MachineId = 4096;

/**
 * Ids of calls between processes start here, far above any command number. Like a socket, each end
 * of a call has its own id: the caller's is even, and the callee's is one higher.
 */
export const FIRST_CALL_ID: OpId = 1_000_000_000;

/** The id of the call that an end belongs to, which is that of the caller's end. */
export function callIdOf(endpointId: OpId): OpId {
  return endpointId & ~1;
}

export function isClient(machine: MachineId): boolean {
  return machine >= FIRST_CLIENT_ID;
}
