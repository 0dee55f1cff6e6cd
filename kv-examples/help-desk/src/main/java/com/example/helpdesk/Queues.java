package com.example.helpdesk;

import dev.quoin.kv.Kv;
import dev.quoin.kv.json.JsonCodec;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.WorkQueue;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class Queues {
  record Mail(String to, String text) {}

  record Escalation(String tenant, long ticket) {}

  @Bean
  RecordStore background(Kv kv) {
    return RecordStore.of(kv, "background");
  }

  @Bean
  WorkQueue<Mail> mails(RecordStore store) {
    return store.queue("mails", JsonCodec.of(Mail.class));
  }

  @Bean
  WorkQueue<Escalation> escalations(RecordStore store) {
    return store.queue("escalations", JsonCodec.of(Escalation.class));
  }
}
