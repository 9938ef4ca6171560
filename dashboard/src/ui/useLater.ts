import { useEffect, useState } from "react";

/** Returns the value once it has stopped changing for `millis`. */
export function useLater<T>(value: T, millis: number): T {
  const [later, setLater] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setLater(value), millis);
    return () => clearTimeout(timer);
  }, [value, millis]);
  return later;
}
