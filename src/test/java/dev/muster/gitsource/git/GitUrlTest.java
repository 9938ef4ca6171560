package dev.muster.gitsource.git;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GitUrlTest {
  @ParameterizedTest
  @CsvSource({
    "https://Example.com/a%20b.git, https, '', example.com, 443, /a%20b.git",
    "http://[::1]:8080/a, http, '', ::1, 8080, /a",
    "git://git_server/a%20b, git, '', git_server, 9418, /a b",
    "ssh://git@example.com:2222/~ann/a, ssh, git, example.com, 2222, ~ann/a",
    "git@example.com:team/a.git, ssh, git, example.com, 22, team/a.git"
  })
  void parses(String text, String scheme, String user, String host, int port, String path) {
    assertEquals(new GitUrl(scheme, user, host, port, path), GitUrl.parse(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/srv/a.git",
        "../a",
        "file:///srv/a.git",
        "file://localhost/srv/a.git",
        "ext::helper",
        "ftp://example.com/a",
        "https://example.com",
        "https://example.com:99999/a",
        "https://hunter2@example.com/a",
        "https://ann:hunter2@example.com/a",
        "https://ann:hunter2@example.com/a b",
        "https://example.com/a?token=hunter2",
        "ssh://ann:hunter2@example.com/a",
        "ssh://example.com/a",
        "git@example.com:--help",
        "git://example.com/a%00b"
      })
  void rejectsWithoutQuoting(String text) {
    var error = assertThrows(IllegalArgumentException.class, () -> GitUrl.parse(text));
    assertFalse(error.getMessage().contains("hunter2"));
  }
}
