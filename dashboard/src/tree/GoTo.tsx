import { useState } from "react";
import { useNavigate } from "react-router";
import { SearchField } from "../ui/SearchField";
import { treeAddress } from "../ui/treeScreens";

/** Navigates to a node by its absolute or relative path. */
export function GoTo({ path }: { path: string }) {
  const [typed, setTyped] = useState("");
  const navigate = useNavigate();
  return (
    <div
      onKeyDown={(event) => {
        if (event.key !== "Enter") return;
        const target = typed.trim().replace(/\/+$/, "");
        if (target === "") return;
        const from = path === "/" ? "" : path;
        void navigate(treeAddress(target.startsWith("/") ? target : `${from}/${target}`));
        setTyped("");
      }}
    >
      <SearchField label="Go to path" value={typed} onChange={setTyped} />
    </div>
  );
}
