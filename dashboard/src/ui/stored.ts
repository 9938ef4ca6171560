import { useSyncExternalStore } from "react";

const listeners = new Set<() => void>();

/** A string persisted in localStorage. */
export class Stored {
  constructor(
    private readonly key: string,
    private readonly defaultValue = "",
  ) {}

  get(): string {
    return localStorage.getItem(this.key) ?? this.defaultValue;
  }

  set(value: string): void {
    localStorage.setItem(this.key, value);
    for (const listener of listeners) listener();
  }
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  window.addEventListener("storage", listener);
  return () => {
    listeners.delete(listener);
    window.removeEventListener("storage", listener);
  };
}

export function useStored(stored: Stored): string {
  return useSyncExternalStore(subscribe, () => stored.get());
}

/** The name that an anonymous user enters, recorded in releases and the audit log. */
export const AUTHOR = new Stored("muster.author");

/** The last visited namespace. */
export const NAMESPACE = new Stored("muster.namespace");
