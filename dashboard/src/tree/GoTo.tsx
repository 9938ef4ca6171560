import { useState } from "react";
import { useNavigate } from "react-router";
import { Find } from "../ui/Find";
import { treeAddress } from "../ui/treeScreens";

/** Navigates to a node by its absolute or relative path. */
export function GoTo({ path }: { path: string }) {
  const [typed, setTyped] = useState("");
  const navigate = useNavigate();
  return (
    <div
      onKeyDown={(event) => {
        if (event.key !== "Enter") return;
        const wanted = typed.trim().replace(/\/+$/, "");
        if (wanted === "") return;
        const from = path === "/" ? "" : path;
        void navigate(treeAddress(wanted.startsWith("/") ? wanted : `${from}/${wanted}`));
        setTyped("");
      }}
    >
      <Find label="Go to path" value={typed} onChange={setTyped} />
    </div>
  );
}
