import { describe, it } from 'vitest';
import { zookeeperConfiguration } from '../spec.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

describe('A ZooKeeper configuration', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(zookeeperConfiguration, 'tiny', {
      // To change: change, setData, dataSet. To read: getData and data.
      canFollow: 3 * 3 + 2,
      // Read; two changes, without the answer to the second; nodeDataChanged, getData.
      canSkip: 2 + 5 + 2,
      // GetData, data; partition, noPong; change, setData.
      canMissEvent: 2 + 2 + 2,
      // Read; a partition, and the session ends; change, setData; heal, sessionExpired.
      canExpire: 2 + 2 + 2 + 2,
    });
    expectLengths(zookeeperConfiguration, 'parts', {
      // Exists and stat; getData, data; change, delete.
      canBeginAgain: 2 + 2 + 2,
      // Change, delete; exists; set both nodes and create the third; the answers; change, delete;
      // partition, noPong. The reader has its answer before the partition: a question that is only
      // held may still be answered.
      canMissReady: 2 + 1 + 3 + 4 + 3 + 2,
    });
  });
});
