package dev.muster.bench;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** A resolver of a {@link Storm}. It asks for the service's addresses over UDP, with EDNS. */
final class StormDns {
  private static final int PAYLOAD_BYTES = 1_232;

  private StormDns() {}

  static void poll(Storm storm, int watcher) {
    Name name = Name.fromConstantString(storm.service + ".default.muster.");
    Message query = Message.newQuery(Record.newRecord(name, Type.A, DClass.IN));
    query.addRecord(new OPTRecord(PAYLOAD_BYTES, 0, 0), Section.ADDITIONAL);
    Buffer wire = Buffer.buffer(query.toWire());
    DatagramSocket socket = storm.vertx.createDatagramSocket();
    socket.handler(
        packet -> storm.onList(watcher, packet.data().length(), () -> serials(packet.data())));
    socket
        .listen(0, Storm.HOST)
        .onSuccess(bound ->
            storm.poll(watcher, () -> socket.send(wire, storm.server.dnsPort(), Storm.HOST)))
        .onFailure(storm::fail);
  }

  private static BitSet serials(Buffer response) {
    BitSet serials = new BitSet();
    try {
      for (Record answer : new Message(response.getBytes()).getSection(Section.ANSWER)) {
        serials.set(ByteBuffer.wrap(answer.rdataToWireCanonical()).getChar(2));
      }
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
    return serials;
  }
}
