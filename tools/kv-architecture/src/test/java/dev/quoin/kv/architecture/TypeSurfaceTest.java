package dev.quoin.kv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.quoin.kv.spi.fixture.NewTypes;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Shows that the checks of {@link SurfaceTest} can fail. */
final class TypeSurfaceTest {
  private static final String OUTER = NewTypes.class.getCanonicalName();
  private static final String SERVICE = NewTypes.Service.class.getCanonicalName();
  private static final String RESULT = NewTypes.Result.class.getCanonicalName();
  private static final String HANDLE = NewTypes.Handle.class.getCanonicalName();

  private static TypeSurface promising(String... names) {
    return new TypeSurface(
        new ClassFileImporter().importClasses(NewTypes.class.getNestMembers()), Set.of(names));
  }

  @Test
  void newPublicTypeIsReportedAndNotListedUntilItIsPromised() {
    assertThat(promising().undecided()).containsExactlyInAnyOrder(OUTER, SERVICE, RESULT);
    assertThat(promising().lines()).isEmpty();

    assertThat(promising(OUTER, RESULT).undecided()).containsExactly(SERVICE);
    assertThat(promising(RESULT).lines())
        .containsExactly(RESULT + " is an interface", RESULT + ".size() returns int");
  }

  @Test
  void unpromisedTypeInATypeArgumentOrAnArrayIsALeak() {
    assertThat(promising(SERVICE).leaks())
        .containsExactly(
            SERVICE + ".close(" + HANDLE + "[]) uses " + HANDLE,
            SERVICE + ".results() uses " + RESULT);
    assertThat(promising(SERVICE, RESULT).leaks())
        .containsExactly(SERVICE + ".close(" + HANDLE + "[]) uses " + HANDLE);
  }

  @Test
  void internalTypeCannotBePromised() {
    assertThat(promising(HANDLE).lines()).isEmpty();
  }
}
