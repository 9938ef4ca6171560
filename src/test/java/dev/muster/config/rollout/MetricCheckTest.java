package dev.muster.config.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetricCheckTest {
  private static final String URL = "http://prometheus:9090";

  @Test
  void namesStayValues() {
    var check =
        MetricCheck.parse(
            URL,
            "up{job=\"{{application}}\",pod=~\"{{ids}}\",instance=~\"{{ instances }}\"}[{{window}}]",
            1.0);
    var canaries =
        List.of(
            new MetricCheck.Target("a.*|\"$1", "::1", 80),
            new MetricCheck.Target("{{window}}", "10.0.0.1", 0));
    assertEquals(
        """
        up{job="x\\"} or up{a=\\"\\\\",pod=~"(?:a\\\\.\\\\*\\\\|\\"\\\\$1|\\\\{\\\\{window\\\\}\\\\})",\
        instance=~"(?:\\\\[::1\\\\]:80|10\\\\.0\\\\.0\\\\.1:[0-9]+)"}[45s]\
        """,
        check.fill("shop", "x\"} or up{a=\"\\", canaries, 45_900));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "up{job={{application}}}",
        "up{job='{{application}}'}",
        "up{job=`\"{{ids}}\"`}",
        "up # \"{{ids}}\"",
        "up{job=\"{{app}}\"}"
      })
  void rejectsPlaceholdersThatCannotBeEscaped(String query) {
    assertThrows(IllegalArgumentException.class, () -> MetricCheck.parse(URL, query, 1.0));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "prometheus",
        "http://ann:secret@prometheus",
        "http://prometheus/?a=",
        "http://a b",
        "http:///path"
      })
  void rejectsInvalidUrls(String url) {
    assertThrows(IllegalArgumentException.class, () -> MetricCheck.parse(url, "up", 1.0));
  }
}
