package dev.muster.protocol.contract;

import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

record DnsClient(ProtocolClient.Login login) implements ProtocolClient {
  @Override
  public Set<String> routableAddresses(String service) throws IOException {
    return query(service, Type.A);
  }

  @Override
  public String describe(String service, String id) throws IOException {
    return query(service, Type.TXT).toString();
  }

  private Set<String> query(String service, int type) throws IOException {
    var resolver = new SimpleResolver("127.0.0.1");
    resolver.setPort(login.ports().dns());
    Name name = Name.fromString(service + "." + login.namespace() + ".muster.");
    Message response = resolver.send(Message.newQuery(Record.newRecord(name, type, DClass.IN)));
    return response.getSection(Section.ANSWER).stream()
        .map(Record::rdataToString)
        .collect(Collectors.toSet());
  }
}
