package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class VersionsTest {
  @Test
  void namesAnOldBootAndAMissingBom() {
    assertThatThrownBy(() -> Versions.check("2.7.18", "3.1.8"))
        .hasMessageContaining("3.2 or later");
    assertThatThrownBy(() -> Versions.check("4.2.0", "4.3.3"))
        .hasMessageContaining("spring-cloud-dependencies");
    assertThatThrownBy(() -> Versions.check("3.2.12", "4.3.3")).hasMessageContaining("2023.0");
    assertThatCode(() -> Versions.check("3.4.1", "4.2.0")).doesNotThrowAnyException();
  }
}
