package dev.quoin.kv.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Reports the application as ready and live only if its member is too. Publishing events instead
 * would race with the events of Spring Boot and of the application, and overwrite their state.
 */
final class MemberAvailability extends ApplicationAvailabilityBean {
  private final @Nullable Membership member;

  /** {@code member} is null if connection details have replaced the member. */
  MemberAvailability(@Nullable Membership member) {
    this.member = member;
  }

  @Override
  public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(
      Class<S> type) {
    AvailabilityChangeEvent<S> last = super.getLastChangeEvent(type);
    AvailabilityState veto = last == null ? null : veto(last.getState());
    return veto == null ? last : new AvailabilityChangeEvent<>(this, type.cast(veto));
  }

  private @Nullable AvailabilityState veto(AvailabilityState state) {
    if (member == null) {
      return null;
    } else if (state == ReadinessState.ACCEPTING_TRAFFIC && !member.isReady().getAsBoolean()) {
      return ReadinessState.REFUSING_TRAFFIC;
    }
    return state == LivenessState.CORRECT && member.hasFailed().getAsBoolean()
        ? LivenessState.BROKEN
        : null;
  }
}
