/** A binary min-heap of non-negative integers, such as row indexes. */
export class MinHeap {
  private readonly precedes: (a: number, b: number) => boolean;
  private readonly items: number[] = [];

  constructor(precedes: (a: number, b: number) => boolean) {
    this.precedes = precedes;
  }

  all(): readonly number[] {
    return this.items;
  }

  push(item: number): void {
    const { items } = this;
    let at = items.length;
    items.push(item);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const parentItem = items[parent];
      if (!this.precedes(item, parentItem)) break;
      items[at] = parentItem;
      at = parent;
    }
    items[at] = item;
  }

  /** Removes and returns the minimum, or -1 if the heap is empty. */
  pop(): number {
    const { items } = this;
    const top = items[0];
    const last = items.pop();
    if (top === undefined || last === undefined) return -1;
    if (items.length === 0) return top;
    let at = 0;
    for (;;) {
      let child = at * 2 + 1;
      if (child >= items.length) break;
      if (child + 1 < items.length && this.precedes(items[child + 1], items[child])) child++;
      const childItem = items[child];
      if (!this.precedes(childItem, last)) break;
      items[at] = childItem;
      at = child;
    }
    items[at] = last;
    return top;
  }
}
