const PROTOCOLS: Readonly<Record<string, string>> = {
  rest: "Muster API",
  spring: "Spring Cloud Config",
  eureka: "Eureka",
  consul: "Consul",
  nacos: "Nacos",
  apollo: "Apollo",
  zookeeper: "ZooKeeper",
  muster: "Muster",
  kubernetes: "Kubernetes",
};

export function protocolName(protocol: string | undefined): string {
  return protocol === undefined ? "unknown" : (PROTOCOLS[protocol] ?? protocol);
}

/** A client's protocol and library. */
export function Software({ protocol, library }: { protocol?: string; library?: string }) {
  return (
    <>
      {protocolName(protocol)} {library && <span className="muster-subtle">{library}</span>}
    </>
  );
}
