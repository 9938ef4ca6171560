import { useNavigate } from "react-router";
import { folderAddress } from "../ui/addresses";
import { PlanDialog } from "../ui/plan/PlanDialog";
import { splitName } from "./names";
import { RenameDialog } from "./RenameDialog";

interface Props {
  readonly namespace: string;
  readonly folder: string;
  readonly onClose: () => void;
}

export function RenameFolderDialog({ namespace, folder, onClose }: Props) {
  return (
    <RenameDialog namespace={namespace} name={folder} addressOf={folderAddress} onClose={onClose} />
  );
}

/** Previews and publishes the deletion of a folder, and then goes to its parent. */
export function DeleteFolderDialog({ namespace, folder, onClose }: Props) {
  const navigate = useNavigate();
  const parent = splitName(folder)[0].slice(0, -1);
  return (
    <PlanDialog
      title={`Delete the folder ${folder}`}
      action="Delete"
      request={{
        route: "namespaces/{namespace}/delete-folder/{item}",
        path: { namespace, item: folder },
      }}
      notes={() => <p>The view Deleted restores the items until their retention period ends.</p>}
      onApplied={async () => navigate(folderAddress(namespace, parent))}
      onClose={onClose}
    />
  );
}
