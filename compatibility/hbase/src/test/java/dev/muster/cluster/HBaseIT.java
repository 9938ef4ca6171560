package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.hbase.ServerName;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Admin;
import org.apache.hadoop.hbase.client.ColumnFamilyDescriptorBuilder;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Get;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.Table;
import org.apache.hadoop.hbase.client.TableDescriptorBuilder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that HBase masters, region servers and clients coordinate through Muster. */
@EnabledIfSystemProperty(
    named = "muster.soak",
    matches = "true",
    disabledReason = "Run .ci/release")
class HBaseIT {
  private static final byte[] FAMILY = bytes("family");
  private static final byte[] COLUMN = bytes("column");
  private static final byte[] ROW = bytes("row");

  @TempDir Path data;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void survivesMasterAndRegionServerFailover(int nodes) throws Exception {
    try (Ensemble muster = new Ensemble(nodes, data);
        HBaseCluster hbase = new HBaseCluster(muster.connectString(), data)) {
      hbase.startMaster();
      hbase.startMaster();
      hbase.startRegionServer();
      try (Connection connection = ConnectionFactory.createConnection(hbase.configuration());
          Admin admin = connection.getAdmin()) {
        List<TableName> tables = new ArrayList<>();
        tables.add(write(connection, "first"));

        muster.killLeader();
        tables.add(write(connection, "second"));

        ServerName master = admin.getMaster();
        hbase.kill(master);
        tables.add(write(connection, "third"));
        assertNotEquals(master, admin.getMaster());

        ServerName regionServer = admin.getRegionServers().iterator().next();
        hbase.startRegionServer();
        hbase.kill(regionServer);
        for (TableName table : tables) {
          assertArrayEquals(bytes(table.getNameAsString()), read(connection, table));
        }
      }
    }
  }

  /** Creates a table with one row that holds the table's name. */
  private static TableName write(Connection connection, String name) throws Exception {
    TableName tableName = TableName.valueOf(name);
    try (Admin admin = connection.getAdmin();
        Table table = connection.getTable(tableName)) {
      admin.createTable(
          TableDescriptorBuilder.newBuilder(tableName)
              .setColumnFamily(ColumnFamilyDescriptorBuilder.of(FAMILY))
              .build());
      table.put(new Put(ROW).addColumn(FAMILY, COLUMN, bytes(name)));
    }
    return tableName;
  }

  private static byte[] read(Connection connection, TableName name) throws Exception {
    try (Table table = connection.getTable(name)) {
      return table.get(new Get(ROW)).getValue(FAMILY, COLUMN);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
