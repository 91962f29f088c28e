import type { Memory } from "./memory";

type Orders = Record<string, number>;

/** Marks has a message order for each conversation, such as the last one read. All tabs share them. */
export class Marks {
  private orders: Orders = {};

  constructor(
    private memory: Memory,
    private name: string,
  ) {}

  /** all returns the marks, including those that other tabs have raised. */
  all(): Orders {
    for (const [conversation, order] of Object.entries(this.memory.get<Orders>(this.name) ?? {})) {
      this.orders[conversation] = Math.max(order, this.orders[conversation] ?? order);
    }
    return this.orders;
  }

  get(conversation: string): number | undefined {
    return this.all()[conversation];
  }

  /** set moves a mark in either direction. */
  set(conversation: string, order: number) {
    this.all()[conversation] = order;
    this.memory.set(this.name, this.orders);
  }

  /** raise moves a mark forward. It returns false if the mark was already there or beyond. */
  raise(conversation: string, order: number): boolean {
    if (order <= (this.get(conversation) ?? -1)) {
      return false;
    }
    this.set(conversation, order);
    return true;
  }
}
