/**
 * Buffers longer than this are pooled only through a weak reference, so they can be garbage
 * collected.
 */
const MAX_RETAINED_LENGTH = 1 << 16;
const MIN_LENGTH = 128;

/**
 * Named, reusable integer arrays. Without them, allocation would dominate the time to check a small
 * history. Requesting a name invalidates the array previously returned for it, so an instance
 * serves one check at a time. Arrays may be longer than requested.
 */
export class ScratchBuffers {
  private readonly arrays = new Map<string, Int32Array>();
  private large = false;

  /** Returns an array that may still hold data from an earlier use. */
  uninitialized(name: string, length: number): Int32Array {
    const existing = this.arrays.get(name);
    if (existing !== undefined && existing.length >= length) return existing;
    const array = new Int32Array(length < MIN_LENGTH ? MIN_LENGTH : length + (length >> 2));
    if (length > MAX_RETAINED_LENGTH) this.large = true;
    this.arrays.set(name, array);
    return array;
  }

  /**
   * Returns an array whose first `length` entries are 0. New arrays are filled too: reading a
   * fresh page and then writing it would cause two page faults.
   */
  zeroed(name: string, length: number): Int32Array {
    return this.uninitialized(name, length).fill(0, 0, length);
  }

  /** Takes the pooled instance, or creates one. */
  static borrow(): ScratchBuffers {
    const scratch = pooled ?? pooledLarge?.deref() ?? new ScratchBuffers();
    pooled = pooledLarge = undefined;
    return scratch;
  }

  /** Returns this instance to the pool. Omitting the call is harmless. */
  release(): void {
    if (this.large) pooledLarge = new WeakRef(this);
    else pooled = this;
  }
}

/**
 * The pool holds memory only, never results. For long histories, allocating that memory takes
 * longer than the check itself.
 */
let pooled: ScratchBuffers | undefined;
let pooledLarge: WeakRef<ScratchBuffers> | undefined;
