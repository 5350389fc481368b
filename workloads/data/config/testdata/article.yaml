hosts:
 - count: 10                       # that many simulated file systems
   parameters:
     module: Complex               # others, say for hard links
     size: 10737418240             # bytes
     initial_time: 2020-01-01T00:00:00
     generation_period: 48h        # window in which changed times of files lie
     change_rate: 0.05
     growth_rate: 0.01             # change_rate - growth_rate = delete rate
     attribute_change_rate: 0.05   # of mode, owner, ...
     seed_start: 12
     directory_fanout: 40
     files: 1000
     directories: 100
     symlink_probability: 0.05
     hole_probability: 0.10
