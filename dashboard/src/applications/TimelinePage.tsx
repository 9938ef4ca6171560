import { useParams } from "react-router";
import { resourceIn } from "../api/permissions";
import { Screen } from "../ui/Screen";
import "./applications.css";
import { TimelineTab } from "./TimelineTab";

/** The timeline of a whole namespace, which also has the changes of its rules for reviews. */
export function TimelinePage() {
  const { namespace = "" } = useParams();
  return (
    <Screen title="Timeline" lists={resourceIn(namespace, "configs")}>
      <TimelineTab key={namespace} namespace={namespace} />
    </Screen>
  );
}
