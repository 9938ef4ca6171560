/** Compares names by path segment, as the server does, so that a folder's items stay together. */
export function compareNames(one: string, other: string): number {
  const left = one.split("/");
  const right = other.split("/");
  for (let at = 0; at < Math.min(left.length, right.length); at++) {
    const [a = "", b = ""] = [left[at], right[at]];
    if (a !== b) return a < b ? -1 : 1;
  }
  return left.length - right.length;
}

/** Splits `checkout/eu/application.yaml` into `checkout/eu/` and `application.yaml`. */
export function splitName(name: string): readonly [string, string] {
  const end = name.lastIndexOf("/") + 1;
  return [name.slice(0, end), name.slice(end)];
}

/** Joins a folder and a name. The folder "" is the namespace root. */
export function joinPath(folder: string, name: string): string {
  return folder === "" ? name : `${folder}/${name}`;
}

/** Returns the name prefix of the items in a folder. */
export function prefixOf(folder: string): string {
  return folder === "" ? "" : `${folder}/`;
}

/** Returns why an item name is invalid, or "" if it looks valid. The server validates it too. */
export function validateName(name: string): string {
  if (name === "") return "";
  if (name.startsWith("/") || name.endsWith("/"))
    return "The name must not start or end with a slash.";
  if (name.split("/").some((part) => part === "" || part === "." || part === "..")) {
    return 'Path segments must not be empty, "." or "..".';
  }
  return "";
}
