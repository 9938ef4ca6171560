import type { ComponentType } from "react";
import { useParams } from "react-router";
import { Lost } from "../shell/Lost";
import { BarrierPage } from "./BarrierPage";
import { CounterPage } from "./CounterPage";
import { DoubleBarrierPage } from "./DoubleBarrierPage";
import { GroupPage } from "./GroupPage";
import { isKind, type Kind } from "./kinds";
import { QueuePage } from "./QueuePage";
import { SyncPage } from "./SyncPage";
import type { PageOf } from "./ThingScreen";
import "./coordination.css";

const PAGES: Readonly<Record<Kind, ComponentType<PageOf>>> = {
  locks: (page) => <SyncPage {...page} kind="locks" />,
  elections: (page) => <SyncPage {...page} kind="elections" />,
  semaphores: (page) => <SyncPage {...page} kind="semaphores" />,
  counters: CounterPage,
  queues: QueuePage,
  groups: GroupPage,
  barriers: BarrierPage,
  "double-barriers": DoubleBarrierPage,
};

/** Renders the page for the kind of primitive in the URL. */
export function ThingPage() {
  const { namespace = "", kind, name = "" } = useParams();
  if (!isKind(kind)) return <Lost />;
  const Page = PAGES[kind];
  return <Page key={`${namespace} ${kind} ${name}`} namespace={namespace} name={name} />;
}
