import { useSearchParams } from "react-router";
import { useUrlChange } from "../../ui/useUrlState";
import { profileName, type ConfigSelection } from "./api";

const PROFILES_SHOWN_DEFAULT = 4;

export function encodeColumn({ app, profile, labels }: ConfigSelection): string {
  const fields = Object.entries({ app, profile, labels }).filter(([, value]) => value !== "");
  return new URLSearchParams(fields).toString();
}

function decodeColumn(text: string): ConfigSelection {
  const fields = new URLSearchParams(text);
  const field = (name: string) => fields.get(name) ?? "";
  return { app: field("app"), profile: field("profile"), labels: field("labels") };
}

/** Names a column on the page of an application. */
export function titleOf({ app, profile, labels }: ConfigSelection, pageApp: string): string {
  return [app === pageApp ? "" : app, profileName(profile), labels].filter(Boolean).join(" · ");
}

/**
 * Holds the shown columns in the URL. They are the first profiles until the user picks others.
 *
 * @param profiles those of the application, each of which may be a list such as `prod,eu`
 */
export function useColumns(app: string, profiles: readonly string[]) {
  const [parameters] = useSearchParams();
  const changeUrl = useUrlChange();
  const ofProfile = (profile: string) => encodeColumn({ app, profile, labels: "" });
  const known = ["", ...profiles].map(ofProfile);
  const picked = parameters.getAll("column").map((each) => encodeColumn(decodeColumn(each)));
  const shown = new Set(
    picked.length > 0 ? picked : [...new Set(known)].slice(0, PROFILES_SHOWN_DEFAULT),
  );
  const offered = [...new Set([...known, ...shown])];
  const show = (column: ConfigSelection, isShown: boolean) =>
    changeUrl((params) => {
      const toggled = encodeColumn(column);
      params.delete("column");
      for (const each of new Set([...offered, toggled])) {
        if (each === toggled ? isShown : shown.has(each)) params.append("column", each);
      }
    });
  return {
    offered: offered.map((each) => ({ ...decodeColumn(each), isShown: shown.has(each) })),
    shown: [...shown].map(decodeColumn),
    show,
  };
}
