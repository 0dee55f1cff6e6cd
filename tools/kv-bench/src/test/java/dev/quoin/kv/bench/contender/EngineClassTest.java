package dev.quoin.kv.bench.contender;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EngineClassTest {
  @ParameterizedTest
  @CsvSource({"rocks, use --contenders rocks", "com.example.Missing, add its jar to KV_CLASSPATH"})
  void missingClassSaysWhatToDo(String name, String advice) {
    assertThatThrownBy(() -> EngineClass.load(name)).hasMessageEndingWith(advice);
  }
}
