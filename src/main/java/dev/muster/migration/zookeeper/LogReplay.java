package dev.muster.migration.zookeeper;

import static dev.muster.migration.zookeeper.JuteRecords.read;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.txn.CheckVersionTxn;
import org.apache.zookeeper.txn.CloseSessionTxn;
import org.apache.zookeeper.txn.CreateContainerTxn;
import org.apache.zookeeper.txn.CreateTTLTxn;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetACLTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.Txn;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.jspecify.annotations.Nullable;

/** Applies logged transactions to a snapshot, and checks that their zxids are consecutive. */
final class LogReplay {
  private static final int CLOSE_SESSION = -11;
  private static final int CREATE_SESSION = -10;
  private static final int ERROR = -1;
  private static final int CREATE = 1;
  private static final int DELETE = 2;
  private static final int SET_DATA = 5;
  private static final int SET_ACL = 7;
  private static final int CHECK = 13;
  private static final int MULTI = 14;
  private static final int CREATE_2 = 15;
  private static final int RECONFIG = 16;
  private static final int CREATE_CONTAINER = 19;
  private static final int DELETE_CONTAINER = 20;
  private static final int CREATE_TTL = 21;

  private static final int DIGEST_BYTES = 12;
  private static final int DIGEST_VERSION = 2;

  private final SourceTree tree;
  private long zxid;
  private @Nullable TxnDigest digest;

  LogReplay(SourceTree snapshot, long snapshotZxid) {
    tree = snapshot;
    zxid = snapshotZxid;
  }

  SourceTree tree() {
    return tree;
  }

  long zxid() {
    return zxid;
  }

  /** Returns whether the last transaction has a digest that the tree does not match. */
  boolean hasDigestMismatch() {
    return digest != null
        && digest.getVersion() == DIGEST_VERSION
        && digest.getTreeDigest() != tree.digest();
  }

  /** Returns the zxid's counter within its epoch, which starts at 1. */
  static int counter(long zxid) {
    return (int) zxid;
  }

  void accept(byte[] transaction) throws IOException {
    var bytes = new ByteArrayInputStream(transaction);
    InputArchive in = JuteRecords.archive(bytes);
    TxnHeader header = read(new TxnHeader(), in);
    long next = header.getZxid();
    if (next <= zxid) {
      return;
    }
    if (next != zxid + 1 && counter(next) != 1) {
      throw new IOException(
          "The transactions between 0x%x and 0x%x are missing from the logs."
              .formatted(zxid, next));
    }
    zxid = next;
    apply(header, header.getType(), bytes);
    digest = bytes.available() == DIGEST_BYTES ? read(new TxnDigest(), in) : null;
  }

  private void apply(TxnHeader header, int type, ByteArrayInputStream body) throws IOException {
    InputArchive in = JuteRecords.archive(body);
    switch (type) {
      case CREATE, CREATE_2 -> {
        var txn = read(new CreateTxn(), in);
        long owner = txn.getEphemeral() ? header.getClientId() : 0;
        tree.create(
            header, txn.getPath(), txn.getData(), txn.getAcl(), owner, txn.getParentCVersion());
      }
      case CREATE_CONTAINER -> {
        var txn = read(new CreateContainerTxn(), in);
        long owner = SourceTree.CONTAINER;
        tree.create(
            header, txn.getPath(), txn.getData(), txn.getAcl(), owner, txn.getParentCVersion());
      }
      case CREATE_TTL -> {
        var txn = read(new CreateTTLTxn(), in);
        long owner = SourceTree.TTL | txn.getTtl();
        tree.create(
            header, txn.getPath(), txn.getData(), txn.getAcl(), owner, txn.getParentCVersion());
      }
      case DELETE, DELETE_CONTAINER -> tree.delete(read(new DeleteTxn(), in).getPath(), zxid);
      case SET_DATA, RECONFIG -> tree.setData(header, read(new SetDataTxn(), in));
      case SET_ACL -> tree.setAcl(read(new SetACLTxn(), in));
      case MULTI -> {
        List<Txn> operations = read(new MultiTxn(), in).getTxns();
        if (operations.stream().noneMatch(operation -> operation.getType() == ERROR)) {
          for (Txn operation : operations) {
            apply(header, operation.getType(), new ByteArrayInputStream(operation.getData()));
          }
        }
      }
      case CLOSE_SESSION -> {
        if (listsEphemerals(body)) {
          read(new CloseSessionTxn(), in)
              .getPaths2Delete()
              .forEach(path -> tree.delete(path, zxid));
        }
        tree.closeSession(header.getClientId(), zxid);
      }
      case CHECK -> read(new CheckVersionTxn(), in);
      case CREATE_SESSION -> in.readInt("timeout");
      case ERROR -> in.readInt("code");
      default ->
          throw new IOException("Transaction 0x%x has the unknown type %d.".formatted(zxid, type));
    }
  }

  /**
   * Returns whether a closeSession record lists ephemeral paths. The list and the digest are both
   * optional, and a list with the length of a digest starts with a count of 1.
   */
  private static boolean listsEphemerals(ByteArrayInputStream body) throws IOException {
    if (body.available() != DIGEST_BYTES) {
      return body.available() > 0;
    }
    body.mark(Integer.BYTES);
    int countOrVersion = new DataInputStream(body).readInt();
    body.reset();
    return countOrVersion == 1;
  }
}
