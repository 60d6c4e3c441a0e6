/** Most packets from the other members are lost. */
import { type Fault, cutOff, several } from '../fault.ts';
import { addressesOf } from '../scene.ts';

export const packetLoss: Fault = {
  id: 'packet-loss',
  from: 'Chaos Mesh: NetworkChaos loss',
  is: [...cutOff, 'far-apart', 'dropped-messages', 'packet-loss'],
  fits: several,
  tool: 'nft',
  inflict: (victim, scene) =>
    victim.filter(`ip saddr ${addressesOf(scene.others(victim))} numgen random mod 100 < 70 drop`),
};
