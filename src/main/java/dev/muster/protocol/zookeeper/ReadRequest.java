package dev.muster.protocol.zookeeper;

import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.compat.zookeeper.read.ZnodeReader;
import dev.muster.service.watch.Views;
import dev.muster.store.core.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.jspecify.annotations.Nullable;

/** A decoded read: whether it sets a watch, and how to compute its response. */
record ReadRequest(boolean watches, Function<ZnodeReader, Record> response) {
  /** Returns null if the opcode is not a read. */
  static @Nullable ReadRequest decode(int type, InputArchive in, Views views) throws IOException {
    return switch (type) {
      case OpCode.EXISTS -> {
        var request = Jute.read(new ExistsRequest(), in);
        boolean watch = request.getWatch();
        yield new ReadRequest(
            watch,
            reader -> new ExistsResponse(Jute.stat(reader.exists(request.getPath(), watch))));
      }
      case OpCode.GET_DATA, OpCode.GET_CHILDREN -> of(ZooKeeperOperation.read(type, in), views);
      case OpCode.GET_CHILDREN_2 -> {
        var request = Jute.read(new GetChildren2Request(), in);
        yield children(request.getPath(), request.getWatch(), true, views);
      }
      case OpCode.GET_ACL -> {
        String path = Jute.read(new GetACLRequest(), in).getPath();
        yield new ReadRequest(false, reader -> acl(reader, path));
      }
      case OpCode.GET_ALL_CHILDREN_NUMBER -> {
        String path = Jute.read(new GetAllChildrenNumberRequest(), in).getPath();
        yield new ReadRequest(
            false, reader -> new GetAllChildrenNumberResponse(reader.countDescendants(path)));
      }
      case OpCode.GET_EPHEMERALS -> {
        String prefix = Jute.text(Jute.read(new GetEphemeralsRequest(), in).getPrefixPath());
        yield new ReadRequest(
            false, reader -> new GetEphemeralsResponse(reader.ephemerals(prefix.strip())));
      }
      case OpCode.MULTI_READ -> {
        List<ZooKeeperOperation> all = MultiRecord.read(in, false);
        yield new ReadRequest(
            all.stream().anyMatch(each -> of(each, views).watches()),
            reader -> multi(reader, all, views));
      }
      default -> null;
    };
  }

  private static ReadRequest of(ZooKeeperOperation operation, Views views) {
    if (operation.request() instanceof GetDataRequest request) {
      return new ReadRequest(request.getWatch(), reader -> data(reader, request));
    }
    var request = (GetChildrenRequest) operation.request();
    return children(request.getPath(), request.getWatch(), false, views);
  }

  private static Record data(ZnodeReader reader, GetDataRequest request) {
    var data = reader.data(request.getPath(), request.getWatch());
    return new GetDataResponse(
        data.value() == Bytes.NONE ? null : data.value().array(), Jute.stat(data.stat()));
  }

  private static ReadRequest children(String path, boolean watch, boolean withStat, Views views) {
    return new ReadRequest(
        watch,
        reader -> {
          var children = reader.children(path, watch);
          return ChildrenResponse.of(
              views, path, children.value(), withStat ? Jute.stat(children.stat()) : null);
        });
  }

  private static Record acl(ZnodeReader reader, String path) {
    var acl = reader.acl(path);
    return new GetACLResponse(acl.value().stream().map(Jute::acl).toList(), Jute.stat(acl.stat()));
  }

  private static Record multi(
      ZnodeReader reader, List<ZooKeeperOperation> operations, Views views) {
    List<MultiRecord.Result> results = new ArrayList<>();
    long bytes = 0;
    for (ZooKeeperOperation each : operations) {
      if (bytes > ZooKeeperLimits.MULTI_READ_BYTES_MAX) {
        throw new ZnodeException(KeeperCode.BAD_ARGUMENTS);
      }
      try {
        Record body = of(each, views).response().apply(reader);
        bytes += approximateBytes(body);
        results.add(new MultiRecord.Result(each.type(), KeeperCode.OK, body));
      } catch (ZnodeException error) {
        results.add(MultiRecord.Result.error(error.code()));
      }
    }
    return MultiRecord.of(results);
  }

  private static long approximateBytes(Record body) {
    if (body instanceof GetDataResponse read) {
      return read.getData() == null ? 0 : read.getData().length;
    }
    return ((ChildrenResponse) body).names().length();
  }
}
