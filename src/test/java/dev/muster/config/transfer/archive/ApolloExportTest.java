package dev.muster.config.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.Zips;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the import of Apollo exports. */
class ApolloExportTest extends ArchiveFixture {

  private static final byte[] APOLLO =
      Zips.of(
          "apollo/shop/app.metadata", "{}",
          "apollo/shop/DEV/default.cluster.metadata", "{}",
          "apollo/shop/DEV/shop+default+application.properties", "a=1",
          "apollo/shop/DEV/shop+default+logging.yml", "b: 2",
          "apollo/shop/DEV/shop+eu+application.properties", "a=2",
          "apollo/shop/PRO/shop+default+application.properties", "a=3",
          "shop+extra.appnamespace.metadata", "{}");

  @Test
  void importsSelectedApolloEnvironment() {
    assertEquals(BundleFormat.APOLLO, BundleFormat.detect(ZipReader.read(APOLLO, UTF_8)));
    Bundle bundle = BundleFormat.APOLLO.read(APOLLO, options("DEV"));
    assertEquals(3, bundle.items().size());
    assertItem(bundle, "shop/application.properties", "text/x-java-properties", "a=1");
    assertItem(bundle, "shop/logging.yml", "application/yaml", "b: 2");
    assertItem(bundle, "shop/eu/application.properties", "text/x-java-properties", "a=2");
    assertEquals(4, bundle.skipped().size());
    assertEquals("Apollo, DEV", bundle.origin());
  }

  /** Since version 2.0, the portal exports an array of items for every format. */
  @Test
  void convertsApolloItemsToText() {
    Bundle bundle =
        read(
            Zips.of(
                "apollo/shop/app.metadata",
                "{}",
                "apollo/shop/DEV/shop+default+application.properties",
                """
                [{"id":0,"namespaceId":0,"key":"timeout","type":0,"value":"5","comment":"in seconds",\
                "lineNum":2,"dataChangeCreatedBy":"apollo"},
                {"id":0,"namespaceId":0,"key":"","value":"","comment":"# of the shop","lineNum":1},
                {"id":0,"namespaceId":0,"key":"","value":"","comment":"","lineNum":3},
                {"id":0,"namespaceId":0,"key":"motd","value":"größer \\u003d\\nbesser","lineNum":4},
                {"id":0,"namespaceId":0,"key":"a b","lineNum":5}]
                """,
                "apollo/shop/DEV/shop+default+logging.yml",
                "[{\"id\":0,\"key\":\"content\",\"value\":\"b: 2\\n\",\"lineNum\":1}]",
                "apollo/shop/DEV/shop+default+empty.properties",
                "[]",
                "apollo/shop/DEV/shop+default+none.yml",
                "",
                "apollo/shop/DEV/shop+default+list.json",
                "[{\"key\":\"a\",\"value\":1}]",
                "apollo/shop/DEV/shop+default+old.properties",
                "[0]=a"));
    assertItem(
        bundle,
        "shop/application.properties",
        "text/x-java-properties",
        """
        # of the shop
        # in seconds
        timeout=5

        motd=größer =\\nbesser
        a\\ b=
        """);
    assertItem(bundle, "shop/logging.yml", "application/yaml", "b: 2\n");
    assertEquals(
        List.of(
            "shop/application.properties",
            "shop/list.json",
            "shop/logging.yml",
            "shop/old.properties"),
        List.copyOf(bundle.items().keySet()));
    assertItem(bundle, "shop/list.json", "application/json", "[{\"key\":\"a\",\"value\":1}]");
    assertItem(bundle, "shop/old.properties", "text/x-java-properties", "[0]=a");
  }

  @Test
  void importsSingleApplicationApolloExport() {
    Bundle bundle =
        read(
            Zips.of(
                "export.manifest.json",
                "{}",
                "shop/DEV/shop+default+application.properties",
                "[{\"key\":\"a\",\"value\":\"1\",\"lineNum\":1}]",
                "shop/DEV/default.cluster.metadata",
                "{}"));
    assertItem(bundle, "shop/application.properties", "text/x-java-properties", "a=1\n");
    assertEquals(1, bundle.items().size());
    assertEquals(2, bundle.skipped().size());
  }

  @Test
  void rejectsMalformedApolloItems() {
    String file = "a+default+b.properties";
    assertEquals(
        List.of(file + ": Apollo's item [1] has neither key nor value."),
        assertRejected(BundleFormat.APOLLO, Zips.of(file, "[{\"key\":\"a\"},{}]"), ""));
    for (String broken : List.of("[{\"key\":\"a\",\"value\":\"1\"}", "[{}]", "[] a=1")) {
      assertRejected(BundleFormat.APOLLO, Zips.of(file, broken), "");
    }
  }

  @Test
  void rejectsAmbiguousApolloEnvironment() {
    String expected =
        "The export contains the environments DEV, PRO. Select one with the 'environment' parameter.";
    assertEquals(List.of(expected), assertRejected(BundleFormat.APOLLO, APOLLO, ""));
    assertEquals(List.of(expected), assertRejected(BundleFormat.APOLLO, APOLLO, "UAT"));
    assertEquals(
        List.of("a/b: Expected a path of the form owner/app/environment/app+cluster+namespace."),
        assertRejected(BundleFormat.APOLLO, Zips.of("a/b", ""), ""));
  }

  @Test
  void detectsApolloWithoutMetadataAndWarnsOfDrafts() {
    Bundle bundle =
        read(
            Zips.of(
                "pay/PRO/pay+default+application.properties",
                "[{\"key\":\"a\",\"value\":\"1\"}]",
                "__MACOSX/pay/._PRO",
                "x"));
    assertItem(bundle, "pay/application.properties", "text/x-java-properties", "a=1\n");
    assertTrue(bundle.warnings().get(0).contains("drafts"));
    assertItem(
        read(Zips.of("team/pay/application+eu+big.yml", "a: 1")),
        "team/pay/application+eu+big.yml",
        "application/yaml",
        "a: 1");
  }
}
