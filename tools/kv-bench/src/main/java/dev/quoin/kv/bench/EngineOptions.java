package dev.quoin.kv.bench;

import dev.quoin.kv.KvException;
import dev.quoin.kv.bench.contender.Contenders;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import picocli.CommandLine.Option;

/** The options that add and configure storage engines. */
public final class EngineOptions {
  @Option(
      names = "--engine",
      paramLabel = "CLASS",
      description =
          "Also measure this StorageEngine or StorageEngineFactory from KV_CLASSPATH. May be repeated.")
  List<String> classes = List.of();

  @Option(
      names = "--set",
      paramLabel = "ENGINE.NAME=VALUE",
      description =
          "An engine setting, such as lmdb.read-ahead=false. ENGINE:LABEL is a further copy of an"
              + " engine with settings of its own, as in lmdb:plain.read-ahead=false. May be repeated.")
  Map<String, String> settings = new LinkedHashMap<>();

  /**
   * Returns the registry, or throws a usage error if a class or a setting is unusable.
   *
   * @param named the stores that the user has chosen, which may include copies of engines
   */
  public Contenders contenders(BenchCommand command, List<String> named, boolean direct) {
    Contenders contenders = new Contenders(classes, settings, named, direct);
    try {
      var _ = contenders.all();
    } catch (IllegalArgumentException | KvException | ServiceConfigurationError e) {
      throw command.usage(String.valueOf(e.getMessage()));
    }
    return contenders;
  }
}
