package dev.quoin.kv.tck;

import dev.quoin.kv.Kv;
import dev.quoin.kv.tck.aging.Activity;
import dev.quoin.kv.tck.aging.AgingRun;
import dev.quoin.kv.tck.aging.AgingWorkload;
import dev.quoin.kv.tck.aging.Steps;
import dev.quoin.kv.tck.aging.StoreHost;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The process in which {@link AgingTck} ages a store, on a fake clock. */
final class AgingChild extends StoreHost {
  private static final AgingWorkload.Shape SHAPE =
      new AgingWorkload.Shape(List.of(Activity.values()), 512, 100);
  private static final Duration STEP = Duration.ofMillis(2);
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private final VirtualTime time = new VirtualTime(ProcessHandle.current().pid());
  private final AgingTck kit;

  private AgingChild(AgingTck kit) {
    this.kit = kit;
  }

  /** Takes the subclass of the kit and the store's directory. */
  public static void main(String[] arguments) throws ReflectiveOperationException {
    AgingChild child = new AgingChild(AgingTck.instantiate(arguments[0]));
    child.serve(Path.of(arguments[1]), SHAPE, new Steps(1, () -> child.time.advance(STEP)));
  }

  @Override
  protected Kv open(Path directory, int crashes, long steps) {
    // Resumes the clock after every step and pause of the previous process.
    time.advance(
        Duration.ofDays(20_000)
            .plus(PAUSE.multipliedBy(2L * AgingRun.ROUNDS * crashes))
            .plus(STEP.multipliedBy(steps)));
    return kit.open(directory, time.platform());
  }

  @Override
  protected void dropKeyspace(Kv kv, String name) {
    kit.dropKeyspace(kv, name);
  }

  @Override
  protected void pause() {
    time.advance(PAUSE);
  }
}
