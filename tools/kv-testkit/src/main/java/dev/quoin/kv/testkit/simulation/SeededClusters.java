package dev.quoin.kv.testkit.simulation;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.AnnotationSupport;

/** Runs a test once for each seed of its {@link SimulatedCluster}. */
final class SeededClusters implements TestTemplateInvocationContextProvider {
  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    SimulatedCluster wanted =
        AnnotationSupport.findAnnotation(context.getTestMethod(), SimulatedCluster.class)
            .orElseThrow();
    SimulationOptions options = SimulationOptions.defaults().nodes(wanted.nodes());
    return LongStream.range(wanted.seed(), wanted.seed() + wanted.seeds())
        .mapToObj(seed -> new OneSeed(options, seed));
  }

  private record OneSeed(SimulationOptions options, long seed)
      implements TestTemplateInvocationContext {
    @Override
    public String getDisplayName(int invocationIndex) {
      return "seed = " + seed;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(new ClusterResolver(options, seed));
    }
  }

  /** Passes a new cluster to the test and closes it afterwards. */
  private static final class ClusterResolver implements ParameterResolver, AfterEachCallback {
    private final SimulationOptions options;
    private final long seed;
    private final VirtualCluster[] made = new VirtualCluster[1];

    ClusterResolver(SimulationOptions options, long seed) {
      this.options = options;
      this.seed = seed;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == VirtualCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      made[0] = VirtualCluster.start(options, seed);
      return made[0];
    }

    @Override
    public void afterEach(ExtensionContext context) {
      if (made[0] != null) {
        made[0].close();
      }
    }
  }
}
