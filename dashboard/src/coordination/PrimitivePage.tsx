import type { ComponentType } from "react";
import { useParams } from "react-router";
import { useRouteName } from "../ui/useRouteName";
import { ErrorPage } from "../shell/ErrorPage";
import { BarrierPage } from "./BarrierPage";
import { CounterPage } from "./CounterPage";
import { DoubleBarrierPage } from "./DoubleBarrierPage";
import { GroupPage } from "./GroupPage";
import { isKind, type PrimitiveId, type PrimitiveKind } from "./kinds";
import { QueuePage } from "./QueuePage";
import { SyncPage } from "./SyncPage";
import "./coordination.css";

const PAGES: Readonly<Record<PrimitiveKind, ComponentType<PrimitiveId>>> = {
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
export function PrimitivePage() {
  const { namespace = "", kind } = useParams();
  const name = useRouteName("ns/:namespace/coordination/:kind");
  if (!isKind(kind)) return <ErrorPage />;
  const Page = PAGES[kind];
  return <Page key={`${namespace} ${kind} ${name}`} namespace={namespace} name={name} />;
}
