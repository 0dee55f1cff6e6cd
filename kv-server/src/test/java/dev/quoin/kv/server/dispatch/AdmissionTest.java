package dev.quoin.kv.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AdmissionTest {
  @Test
  void admissionControlEnforcesRequestCountAndByteLimitsIndependently() {
    Admission admission = new Admission(3, 100);
    assertThat(admission.tryAcquire("", 60)).isTrue();
    assertThat(admission.tryAcquire("", 41)).as("too many bytes").isFalse();
    assertThat(admission.tryAcquire("", 40)).isTrue();
    assertThat(admission.tryAcquire("", 0)).isTrue();
    assertThat(admission.tryAcquire("", 0)).as("too many requests").isFalse();
    assertThat(admission.requests()).isEqualTo(3);
    assertThat(admission.bytes()).isEqualTo(100);
    assertThat(admission.rejectionMessage())
        .isEqualTo("too many requests are in flight (limits: 3 requests, 100 bytes)");
    admission.release("", 60);
    assertThat(admission.tryAcquire("", 60)).isTrue();
  }

  @Test
  void admissionControlCountersDoNotOverflowAtTheLargestAllowedLimits() {
    Admission admission = new Admission(Admission.MAX_REQUESTS, Admission.MAX_BYTES);
    assertThat(admission.tryAcquire("", Admission.MAX_BYTES)).isTrue();
    assertThat(admission.tryAcquire("", 1)).isFalse();
    for (int i = 1; i < Admission.MAX_REQUESTS; i++) {
      admission.tryAcquire("", 0);
    }
    assertThat(admission.requests()).isEqualTo(Admission.MAX_REQUESTS);
    assertThat(admission.bytes()).isEqualTo(Admission.MAX_BYTES);
    assertThat(admission.tryAcquire("", 0)).isFalse();
    admission.release("", Admission.MAX_BYTES);
    assertThat(admission.requests()).isEqualTo(Admission.MAX_REQUESTS - 1);
    assertThat(admission.bytes()).isZero();
  }

  @Test
  void outOfRangeAdmissionLimitsAreRejected() {
    assertThatThrownBy(() -> new Admission(0, 1)).hasMessageContaining("requests: 0");
    assertThatThrownBy(() -> new Admission(Admission.MAX_REQUESTS + 1, 1))
        .hasMessageContaining("requests");
    assertThatThrownBy(() -> new Admission(1, 0)).hasMessageContaining("bytes: 0");
    assertThatThrownBy(() -> new Admission(1, Admission.MAX_BYTES + 1))
        .hasMessageContaining("bytes");
  }

  @Test
  void admissionLimitsHoldUnderConcurrency() throws Exception {
    Admission admission = new Admission(5, 1000);
    AtomicLong maxRequests = new AtomicLong();
    AtomicLong maxBytes = new AtomicLong();
    AtomicLong admitted = new AtomicLong();
    AtomicLong admittedBytes = new AtomicLong();
    ExecutorService threads = Executors.newFixedThreadPool(8);
    try {
      List<Future<?>> all = new ArrayList<>();
      for (int thread = 0; thread < 8; thread++) {
        SplittableRandom random = new SplittableRandom(thread);
        all.add(
            threads.submit(() -> {
              for (int i = 0; i < 20_000; i++) {
                long bytes = random.nextInt(400);
                if (admission.tryAcquire("", bytes)) {
                  maxRequests.accumulateAndGet(admitted.incrementAndGet(), Math::max);
                  maxBytes.accumulateAndGet(admittedBytes.addAndGet(bytes), Math::max);
                  admitted.decrementAndGet();
                  admittedBytes.addAndGet(-bytes);
                  admission.release("", bytes);
                }
              }
            }));
      }
      for (Future<?> one : all) {
        one.get();
      }
    } finally {
      threads.shutdownNow();
    }
    assertThat(maxRequests.get()).isBetween(1L, 5L);
    assertThat(maxBytes.get()).isBetween(1L, 1000L);
    assertThat(admission.requests()).isZero();
    assertThat(admission.bytes()).isZero();
  }
}
